/** The keys of a program that runs from a container image. docs/reference/images.md describes them. */
import { z } from 'zod';

/** A folder or file of a container that outlives its image. */
export interface Volume {
  /** Its absolute path in the container. */
  readonly target: string;
  /** A real file or folder that the container sees there, by its path from the root. Changes go to the simulated disk. */
  readonly source?: URL | string;
  readonly readOnly?: boolean;
  /** In production other hosts would see a change. That is not simulated, so a change fails and is reported. */
  readonly shared?: boolean;
  /** It is empty at each start. */
  readonly tmpfs?: boolean;
  /** In a pod: the containers that give the same name share the volume. It starts empty, and hides the image's files. */
  readonly name?: string;
  /** Only this folder or file of the named volume is mounted. */
  readonly subPath?: string;
  /** The named volume is emptied for each new pod, or also when its host boots. By default it is never emptied. */
  readonly lasts?: 'pod' | 'boot';
  /** In a pod: read-only files by their paths from `target`. The path '' is `target` itself. */
  readonly contents?: Readonly<Record<string, { readonly data: string | Uint8Array; readonly mode?: number }>>;
}

/** The image supplies whatever is left out here. */
export interface ImageOptions {
  /** An archive of `docker save`, an OCI archive or layout, or a name for `docker`, `podman` or `skopeo`. */
  readonly image: URL | string;
  /** Replaces the image's entrypoint, and drops the image's command. */
  readonly entrypoint?: readonly string[];
  /** Follows the entrypoint, in the place of the image's command. */
  readonly command?: readonly string[];
  /** `USER` or `USER:GROUP`, each a name or a number. */
  readonly user?: string;
  readonly workingDir?: string;
  /** The name that the program finds for its own host. Other hosts can reach it by that name too. */
  readonly hostname?: string;
  /** Further names by which other hosts can reach it. */
  readonly aliases?: readonly string[];
  /** Variables of the image that the program does not get. */
  readonly unset?: readonly string[];
  /** With this key, an upgrade to another image keeps only these and the volumes that the image declares. */
  readonly volumes?: readonly Volume[];
  /** Only volumes can be changed. */
  readonly readOnly?: boolean;
  /** The program is not pid 1, as with `docker run --init`. */
  readonly init?: boolean;
  /** The signal that it gets in the place of SIGTERM. */
  readonly stopSignal?: string;
  /** A command that must succeed in a service's container before faults begin. An empty list turns the image's check off. */
  readonly healthCheck?: readonly string[];
  /** What its first start waits for, by the name of a service or job. */
  readonly dependsOn?: Readonly<Record<string, 'started' | 'healthy' | 'completed'>>;
}

export const WORDS = z.array(z.string().refine((word) => !word.includes('\0'), 'expected a text without a NUL'));
const FILE = z.union([z.string().min(1), z.instanceof(URL)], 'expected a URL or a text');
export const NAME = z.string().regex(/^\w[\w.-]{0,252}$/, 'expected a host name');
const INNER_PATH = z
  .string()
  .refine((path) => !/^\/|(^|\/)\.\.(\/|$)/.test(path), 'expected a relative path without ..');
export const VOLUME = z.strictObject({
  target: z.string().regex(/^\/+[^/]/, 'expected an absolute path other than /'),
  source: FILE.optional(),
  readOnly: z.boolean().optional(),
  shared: z.boolean().optional(),
  tmpfs: z.boolean().optional(),
  name: NAME.optional(),
  subPath: INNER_PATH.optional(),
  lasts: z.enum(['pod', 'boot']).optional(),
  contents: z
    .record(
      INNER_PATH,
      z.strictObject({
        data: z.union([z.string(), z.instanceof(Uint8Array)]),
        mode: z.int().min(0).max(0o777).optional(),
      }),
    )
    .optional(),
});

/** Those that every container of a pod has for itself. */
export const CONTAINER_KEYS = z
  .object({
    image: FILE,
    entrypoint: WORDS,
    user: z.string(),
    workingDir: z.string().startsWith('/'),
    readOnly: z.boolean(),
    stopSignal: z.string(),
  })
  .partial().shape;

export const IMAGE_KEYS = z
  .object({
    ...CONTAINER_KEYS,
    unset: WORDS,
    hostname: NAME.max(64),
    aliases: z.array(NAME),
    volumes: z.array(VOLUME),
    init: z.boolean(),
    healthCheck: WORDS,
    dependsOn: z.record(z.string(), z.enum(['started', 'healthy', 'completed'])),
  })
  .partial().shape;

export const hasImage = (part: unknown): part is ImageOptions =>
  typeof part === 'object' && part !== null && 'image' in part && part.image !== undefined;

/** Reports the keys that need an image, or that would bring files of the machine into one. */
export function checkImageKeys(program: Readonly<Record<string, unknown>>, context: z.RefinementCtx): void {
  const wrong = hasImage(program) ? ['entry', 'tools', 'mounts', 'sqlite'] : [...Object.keys(IMAGE_KEYS), 'pod'];
  const message = hasImage(program) ? 'cannot be combined with `image`' : 'needs `image`';
  for (const key of wrong) if (program[key] !== undefined) context.addIssue({ code: 'custom', path: [key], message });
  const volumes = (program['volumes'] ?? []) as readonly Volume[];
  const isOfPod = ({ name, subPath, lasts, contents }: Volume): boolean =>
    (name ?? subPath ?? lasts ?? contents) !== undefined;
  if (program['pod'] === undefined && volumes.some(isOfPod))
    context.addIssue({
      code: 'custom',
      path: ['volumes'],
      message: '`name`, `subPath`, `lasts` and `contents` need `pod`',
    });
  for (const key of Object.keys(program['disks'] ?? {}))
    if (!key.startsWith('/') && program['pod'] === undefined)
      context.addIssue({ code: 'custom', path: ['disks', key], message: 'expected an absolute path' });
}
