import type { Internal } from '../../outside.ts';
import { outside } from '../outside.ts';
import { adopting } from '../runtime/adopt.ts';
import { furtherContexts } from '../runtime/contexts.ts';
import { tameContext } from '../runtime/language.ts';
import { life } from '../runtime/life.ts';
import { unsupported, unsupportedAll } from '../runtime/unsupported.ts';

/** `node:vm`. A further context is a real one, with the simulated clock and randomness, whose promises run in the program's turns. */

/** Code takes no virtual time, so only real time can end an endless script. This much is added, for a busy machine. */
const TIMEOUT_MARGIN_MS = 2_000;

const real = (): Internal => outside.require('vm');
// biome-ignore lint/security/noGlobalEval: the program asks for it, and it runs within the program's realm
const evaluate = eval;

/** The options of each context. Many programs make one and never use it, so the real one is made at its first use. */
const contexts = new WeakMap<object, Internal>();
const optionsOf = (given: Internal): Internal => (typeof given === 'string' ? { filename: given } : { ...given });

function createContext(given: unknown = {}, options: Internal = {}): object {
  if (!life.host.isOffered()) unsupported('vm.createContext');
  const isBare = given === real().constants.DONT_CONTEXTIFY;
  const context = isBare ? make(given, options) : typeof given === 'object' && given !== null ? given : {};
  if (!contexts.has(context)) contexts.set(context, options);
  return context;
}

function make(sandbox: Internal, { codeGeneration }: Internal): object {
  const isBare = typeof sandbox === 'symbol';
  if (!isBare && !Object.isExtensible(sandbox)) unsupported('a vm context on an object that cannot be extended');
  const names = new Set(isBare ? [] : Object.getOwnPropertyNames(sandbox));
  // Without a queue of its own, its promises would run in the real process's.
  const context = adopting(real().createContext, (made) => made)(sandbox, {
    codeGeneration,
    microtaskMode: 'afterEvaluate',
  });
  tameContext(real().runInContext('this', context), (name) => !isBare && name in sandbox);
  // An assignment to a global also lands in the program's object.
  if (!isBare) for (const name of Object.getOwnPropertyNames(sandbox)) if (!names.has(name)) delete sandbox[name];
  return context;
}

function opened(context: Internal): object {
  if (!contexts.has(context)) {
    const message = 'The "contextifiedObject" argument must be an vm.Context.';
    throw Object.assign(new TypeError(message), { code: 'ERR_INVALID_ARG_TYPE' });
  }
  if (!real().isContext(context)) make(context, contexts.get(context));
  furtherContexts().add(context);
  return context;
}

function checked(code: string): string {
  if (/\bimport\s*\(/.test(code) && outside.files.withImports(code, '_') !== code)
    unsupported('import() in a vm context');
  return code;
}

function compiled(code: string, { filename, lineOffset, columnOffset }: Internal): Internal {
  return adopting(() => new (real().Script)(code, { filename, lineOffset, columnOffset }))();
}

class Script {
  readonly #code: string;
  readonly #options: Internal;
  #script: Internal;

  constructor(code: unknown, options?: unknown) {
    this.#code = `${code}`;
    this.#options = optionsOf(options);
    this.#script = compiled(this.#code, this.#options);
  }

  runInThisContext(): unknown {
    return evaluate(this.#code);
  }

  runInNewContext(sandbox?: unknown, options: Internal = {}): unknown {
    const { contextCodeGeneration: codeGeneration, microtaskMode } = options;
    return this.runInContext(createContext(sandbox, { codeGeneration, microtaskMode }), options);
  }

  runInContext(context: object, { timeout }: Internal = {}): unknown {
    opened(context);
    // A script that returns runs the promises of its context at once. One that throws its result leaves them for later.
    const drains = contexts.get(context).microtaskMode === 'afterEvaluate';
    const script = drains ? this.#script : this.#throwing();
    checked(this.#code);
    try {
      return script.runInContext(context, {
        displayErrors: false,
        ...(timeout && { timeout: timeout + TIMEOUT_MARGIN_MS }),
      });
    } catch (caught) {
      const thrown: Internal = caught;
      if (Array.isArray(thrown) && thrown[0] === RESULT) return thrown[1];
      if (thrown?.code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw thrown;
      life.host.caveat('A script in a vm context was ended by real time, so what it had done by then may not replay.');
      throw Object.assign(new Error(`Script execution timed out after ${timeout}ms`), { code: thrown.code });
    }
  }

  #thrower: Internal;

  #throwing(): Internal {
    return (this.#thrower ??= compiled(outside.scripts.throwingResult(this.#code, RESULT), this.#options));
  }
}

const RESULT = 'firedrill: the result of the script';

function compileFunction(code: string, names: string[] = [], options: Internal = {}): unknown {
  const { parsingContext, contextExtensions = [], filename } = options;
  if (parsingContext !== undefined) {
    const given = { parsingContext: opened(parsingContext), contextExtensions, filename };
    return adopting(real().compileFunction)(checked(code), names, given);
  }
  const scopes = contextExtensions.map((_: unknown, at: number) => `with (arguments[${at}]) `).join('');
  if (scopes === '') return new Function(...names, code);
  return new Function(`${scopes}return function (${names}) {${code}\n}`)(...contextExtensions);
}

export function vm(): object {
  Object.assign(Script.prototype, unsupportedAll('vm.Script', 'createCachedData'));
  return {
    ...unsupportedAll('vm', 'measureMemory'),
    ...{ Script, createContext, compileFunction },
    createScript: (code: string, options?: unknown) => new Script(code, options),
    runInThisContext: (code: string) => evaluate(code),
    runInContext: (code: string, context: object, options?: unknown) =>
      new Script(code, options).runInContext(context, optionsOf(options)),
    runInNewContext: (code: string, sandbox?: unknown, options?: unknown) =>
      new Script(code, options).runInNewContext(sandbox, optionsOf(options)),
    isContext: (value: object) => contexts.has(value),
    constants: { DONT_CONTEXTIFY: real().constants.DONT_CONTEXTIFY },
  };
}
