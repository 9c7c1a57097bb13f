import { createRequire } from 'node:module';

interface Libraries {
  'fast-xml-parser': typeof import('fast-xml-parser');
  ini: typeof import('ini');
  pako: typeof import('pako');
  papaparse: typeof import('papaparse');
  'smol-toml': typeof import('smol-toml');
  'seek-bzip': { decode(input: Buffer, output: undefined, multistream: boolean): Buffer };
  yaml: typeof import('yaml');
}

/** Loads a package when a step first needs it: few ever do, and a process cannot wait for `import()`. */
export function library<Name extends keyof Libraries>(name: Name): Libraries[Name] {
  return createRequire(import.meta.url)(name);
}
