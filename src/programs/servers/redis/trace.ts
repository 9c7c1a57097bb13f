import type { ServerHost } from '../server.ts';
import type { Command } from './commands.ts';
import type { Connection } from './connection.ts';
import { commandText, isGreeting, replyText } from './words.ts';

/** The lines that a connection adds to the trace. */

function show(host: ServerHost, connection: Connection, command: Command, outcome: string, isLost = false): void {
  const { site, sentUs = 0 } = command;
  const text = commandText(command);
  host.note(`${host.peerOf(connection.end).name}: ${text} -> ${outcome}`, site, {
    type: 'statement',
    server: 'redis',
    session: connection.id,
    client: host.peerOf(connection.end).id,
    site,
    text,
    outcome,
    ...(isLost && { mishap: 'lost' }),
    state: connection.transaction === null ? 'idle' : 'transaction',
    sentUs,
  });
}

/** Also keeps track of MULTI, recorded or not. */
export function showAnswer(
  host: ServerHost,
  connection: Connection,
  command: Command,
  reply: string,
  isLost: boolean,
): void {
  const { name, site } = command;
  const isError = reply[0] === '-';
  if (name === 'MULTI' && !isError) connection.transaction = { sinceUs: host.monotonicUs(), site };
  else if (name === 'EXEC' || name === 'DISCARD' || name === 'RESET') connection.transaction = null;
  if (!host.isRecording || (isGreeting(command) && !isLost && (!isError || name === 'CLIENT'))) return;
  const isReport = (name === 'INFO' || name === 'HELLO') && !isError;
  show(
    host,
    connection,
    command,
    `${isReport ? 'OK' : replyText(reply)}${isLost ? ', but the reply is lost' : ''}`,
    isLost,
  );
}

export function showLoss(host: ServerHost, connection: Connection, command: Command): void {
  if (host.isRecording) show(host, connection, command, 'does not run, because the connection is lost', true);
}

export function showWaiting(host: ServerHost, connection: Connection): void {
  const [oldest] = connection.conversation.unanswered;
  if (oldest === undefined || oldest === connection.shownWaiting) return;
  connection.shownWaiting = oldest;
  show(host, connection, oldest, 'waits');
}

/** A message of pub/sub, or an invalidation. */
export function showMessage(host: ServerHost, { conversation, end }: Connection, bytes: string): void {
  if (host.isRecording && !conversation.isOpaque) host.note(`sends ${host.peerOf(end).name} ${replyText(bytes)}`, '');
}
