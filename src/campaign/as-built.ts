import { extname } from 'node:path';

/** A source file of firedrill that another process starts with. It is compiled in `dist`, and runs as written under a test. */
export const asBuilt = (source: URL): URL => new URL(source.href.replace(/\.ts$/, extname(import.meta.url)));
