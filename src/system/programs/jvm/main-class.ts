import { readFileSync } from 'node:fs';
import { zipMembers } from '../../../campaign/storage/pack/zip.ts';
import { attempt } from '../../../plan/attempt.ts';
import type { Viewer } from '../../../programs/linux/files/made-up.ts';
import { digestOf } from '../digests.ts';
import { attributeOf } from './class-list.ts';
import type { JavaCommand } from './command-line.ts';
import { lookUp } from './look-up.ts';

/** By the digest of a JAR file. */
const known = new Map<string, string>();

/** The main class of Spring Boot's JAR files only starts the user's. */
function mainClassIn(jar: string): string {
  const manifest = new Map(zipMembers(readFileSync(jar))).get('META-INF/MANIFEST.MF');
  return attributeOf(manifest, 'Start-Class') || attributeOf(manifest, 'Main-Class');
}

/** Undefined for a source file, a module without the name of its class, and a JAR file on the simulated disk. */
export function mainClassOf(viewer: Viewer, { main, isJar, options }: JavaCommand): string | undefined {
  if (options.includes('--module')) return main.split('/')[1];
  if (!isJar) return main.endsWith('.java') ? undefined : main.replaceAll('/', '.');
  const real = lookUp(viewer, main)?.entry.real;
  if (real === undefined) return undefined;
  const digest = digestOf(real);
  const name = known.get(digest) ?? attempt(() => mainClassIn(real), '');
  known.set(digest, name);
  return name || undefined;
}
