import { z } from 'zod';
import type { SeenTree } from '../../../plan/real-files.ts';
import { UserError } from '../../../plan/user-error.ts';

const PATH = z.string().startsWith('/');
const FILE = z.object({
  size: z.int().nonnegative(),
  mode: z.int().nonnegative(),
  timeMs: z.number().optional(),
  // It becomes the name of a file in the pack.
  digest: z.union([z.string().regex(/^sha256:[\da-f]{64}$/), z.literal('missing')]).optional(),
});
const TREE = z.object({
  root: z.string(),
  commands: z.array(z.tuple([z.string(), PATH])),
  image: z.string().optional(),
  files: z.record(PATH, FILE),
  links: z.record(PATH, z.string()),
  folders: z.array(PATH),
  folderModes: z.record(PATH, z.int().nonnegative()).optional(),
  absent: z.array(PATH),
  listings: z.record(PATH, z.array(z.string())),
});

/** Checks the list of real files in a bundle. */
export function seenTreesOf(value: unknown, bundle: string): SeenTree[] {
  const { data, error } = z.array(TREE).safeParse(value);
  if (error === undefined) return data as SeenTree[];
  const [{ path, message }] = error.issues as [z.core.$ZodIssue];
  throw new UserError(`${bundle}: ${['files', ...path].join('.')}: ${message}`, 'name a bundle that firedrill wrote');
}
