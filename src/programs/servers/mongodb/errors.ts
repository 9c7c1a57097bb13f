/** The replies that the front gives in the server's place. */
import { type Doc, doc, double } from './bson.ts';
import { commandName, isEnding, isSchemaChange, isWrite } from './statement.ts';

export const success = (fields: Iterable<[string, unknown]> = []): Doc => doc(new Map([...fields, ['ok', double(1)]]));

export function failure(code: number, codeName: string, errmsg: string, label?: string): Doc {
  return doc({ errorLabels: label && [label], ok: double(0), errmsg, code, codeName });
}

/** The label tells the driver what it may try again. */
function labelOf(command: Doc): string | undefined {
  if (command.has('autocommit') && !isEnding(commandName(command))) return 'TransientTransactionError';
  return command.has('txnNumber') ? 'RetryableWriteError' : undefined;
}

/** The error of a secondary for a command that needs the primary. Undefined for one that a secondary serves. */
export function notPrimary(command: Doc): Doc | undefined {
  const name = commandName(command);
  if (isWrite(name) || isSchemaChange(name) || command.has('txnNumber'))
    return failure(10_107, 'NotWritablePrimary', 'not primary', labelOf(command));
  const mode = command.get('$readPreference');
  const acceptsSecondary = mode instanceof Map && mode.get('mode') !== 'primary';
  if (acceptsSecondary || !/^(find|aggregate|count|distinct|list\w+)$/.test(name)) return undefined;
  return failure(13_435, 'NotPrimaryNoSecondaryOk', 'not primary and secondaryOk=false');
}

export const interrupted = (command: Doc): Doc =>
  failure(11_602, 'InterruptedDueToReplStateChange', 'operation was interrupted', labelOf(command));

export const timedOut = (): Doc => failure(50, 'MaxTimeMSExpired', 'operation exceeded time limit');
