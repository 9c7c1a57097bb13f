import { Session } from 'node:inspector';
import { runInThisContext } from 'node:vm';
import type { Internal } from '../outside.ts';

interface Internals {
  internalBinding(name: string): Internal;
  requireBuiltin(id: string): Internal;
}

/** Jest loads modules in a context of its own, whose globals are not those of Node's library. */
export const mainGlobal: typeof globalThis = runInThisContext('globalThis');

const HANDOVER = 'firedrill.internals';

let found: Internals | undefined;

/**
 * The loaders of Node's native bindings and internal modules, which `--expose-internals` would give. Users start their
 * tests without that flag, so the loaders are read from the scope of a function of Node, through an inspector session
 * within this process. The session opens no port.
 */
export function internals(): Internals {
  if (found !== undefined) return found;
  const session = new Session();
  session.connect();
  try {
    const ask = (method: string, parameters: object): Internal => {
      let answer: unknown;
      session.post(method, parameters, (_, result) => (answer = result));
      return answer;
    };
    const { objectId } = ask('Runtime.evaluate', { expression: 'process._linkedBinding' }).result;
    const scopes = ask('Runtime.getProperties', { objectId }).internalProperties.find(
      ({ name }: Internal) => name === '[[Scopes]]',
    );
    ask('Runtime.callFunctionOn', {
      objectId: scopes.value.objectId,
      functionDeclaration: `function () { process[Symbol.for('${HANDOVER}')] = [].find.call(this, (scope) => scope.object.requireBuiltin)?.object }`,
    });
  } finally {
    session.disconnect();
  }
  found = Reflect.get(mainGlobal.process, Symbol.for(HANDOVER));
  Reflect.deleteProperty(mainGlobal.process, Symbol.for(HANDOVER));
  if (found === undefined) throw new Error(`firedrill cannot reach the library of Node ${process.version}`);
  return found;
}
