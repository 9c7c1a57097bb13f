/** Which classes of a JVM are the user's own: those in the project of its main class, and those of its `packages`. */
import type { Process } from '../../../programs/linux/tasks/tasks.ts';

/** A reversed domain, with the project where many share that domain; or else the first name of a package. */
const PROJECT = /^((org\.(apache|eclipse)|\w+\.github|com|org|net|io|dev)\.)?\w+\./;
/** The runtimes of the languages, and the classes that the JDK generates for lambdas and proxies. */
const RUNTIME = /^(java|javax|jdk|sun|com\.sun|scala|kotlin|clojure)\.|\$\$Lambda|\$Proxy\d+$/;
/** Loggers and transports are on very many stacks, and say nothing about what a node does. A project may have its own copy. */
const PLUMBING = /(^|\.)(io\.(netty|grpc)|org\.slf4j|ch\.qos\.logback|org\.apache\.(logging\.)?log4j)\./;
/** Projects move the libraries that they include below such a package. */
const INCLUDED = /(^|\.)(thirdparty|shaded?|shadow|repackaged)\./;

export type Origin = 'own' | 'library' | 'plumbing' | 'runtime';

export class OwnClasses {
  /** It is equal for JVMs with the same own classes. */
  readonly key: string;
  readonly main: string | undefined;
  private readonly prefixes: readonly string[];

  /** If the main class is unknown, all classes but those of runtimes and plumbing count as own. */
  constructor(main: string | undefined, packages: readonly string[] = []) {
    const listed = packages.map((name) => `${name.replaceAll('/', '.').replace(/\.?\*?$/, '')}.`);
    this.main = main;
    this.prefixes = [...(PROJECT.exec(main ?? '')?.slice(0, 1) ?? []), ...listed];
    this.key = JSON.stringify([main, this.prefixes]);
  }

  originOf(className: string): Origin {
    if (RUNTIME.test(className)) return 'runtime';
    const isUnder = (prefix: string): boolean =>
      className.startsWith(prefix) && !INCLUDED.test(className.slice(prefix.length));
    if (this.prefixes.some(isUnder)) return 'own';
    if (PLUMBING.test(className)) return 'plumbing';
    const isBesideMain = this.main === undefined || !`${this.main}${className}`.includes('.');
    return isBesideMain ? 'own' : 'library';
  }
}

const ofProcesses = new WeakMap<Process, OwnClasses>();

/** To be called when a process starts the `java` command. */
export function noteMainClass(process: Process, main: string | undefined): void {
  ofProcesses.set(process, new OwnClasses(main, process.job.launch.packages));
}

export function ownClassesOf(process: Process): OwnClasses {
  if (!ofProcesses.has(process)) noteMainClass(process, undefined);
  return ofProcesses.get(process)!;
}

/** With its package. The compiler numbers lambdas and anonymous classes anew in each build, so those numbers are left out. */
export function functionName(className: string, method: string): string {
  const name = method.replace('<init>', 'new').replace('<clinit>', 'static');
  return `${className}.${name}`.replace(/\$\d+/g, '');
}
