/** Gets an image by its name from the user's own tools, which know the registries and have the credentials. */
import { execFile } from 'node:child_process';
import { hash } from 'node:crypto';
import { promisify } from 'node:util';
import { UserError } from '../../../plan/user-error.ts';

const TOOLS = ['docker', 'podman', 'skopeo'] as const;
const NAME = /^[a-z0-9][\w.:/@-]*$/i;
/** A tag may move while a campaign runs, so a command tells its workers what each name has meant. */
const VARIABLE = 'FIREDRILL_IMAGE_IDS';
const REMEDY = 'build or pull it for linux/amd64, or give the path of an archive, such as ./image.tar';

export interface NamedImage {
  readonly tool: (typeof TOOLS)[number];
  /** It changes when the name comes to mean another image. */
  readonly id: string;
}

type ToolError = NodeJS.ErrnoException & { readonly stderr?: string };

async function run(tool: string, ...words: string[]): Promise<string> {
  return (await promisify(execFile)(tool, words, { maxBuffer: 64 << 20 })).stdout;
}

function complaintOf(tool: string, { code, stderr = '' }: ToolError): string {
  if (code === 'ENOENT') return `${tool} is not in PATH`;
  return `${tool} failed: ${stderr.trim().split('\n').at(-1) || `exit code ${code}`}`;
}

async function localId(tool: string, name: string): Promise<string> {
  return (await run(tool, 'image', 'inspect', '--format', '{{.Id}}', name)).trim();
}

async function remoteId(tool: string, name: string): Promise<string> {
  if (tool === 'skopeo') return hash('sha256', await run(tool, 'inspect', '--raw', skopeoName(name)));
  await run(tool, 'pull', '--quiet', '--platform', 'linux/amd64', name);
  return localId(tool, name);
}

/** skopeo rejects a name that has both a tag and a digest. */
const skopeoName = (name: string): string => `docker://${name.replace(/:[\w.-]+@/, '@')}`;

/** No registry is asked for an image that is on the machine. */
async function ask(name: string): Promise<NamedImage> {
  const complaints = new Map<string, string>();
  const local = TOOLS.filter((tool) => tool !== 'skopeo').map((tool) => ({ tool, find: localId }));
  for (const { tool, find } of [...local, ...TOOLS.map((tool) => ({ tool, find: remoteId }))]) {
    try {
      return { tool, id: await find(tool, name) };
    } catch (error) {
      complaints.set(tool, complaintOf(tool, error as ToolError));
    }
  }
  throw new UserError(['no tool can provide it:', ...complaints.values()].join('\n  '), REMEDY);
}

export async function findNamed(name: string): Promise<NamedImage> {
  if (!NAME.test(name)) throw new UserError('that is not the name of an image', REMEDY);
  const known = (): Record<string, NamedImage> => JSON.parse(process.env[VARIABLE] ?? '{}');
  const found = known()[`${process.ppid} ${name}`] ?? (await ask(name));
  process.env[VARIABLE] = JSON.stringify({ ...known(), [`${process.pid} ${name}`]: found });
  return found;
}

export async function saveNamed(name: string, { tool, id }: NamedImage, archive: string): Promise<void> {
  // This format keeps the configuration as it is, and with it the digest and the health check.
  const copy = ['copy', '--quiet', skopeoName(name), `docker-archive:${archive}`];
  const words = tool === 'skopeo' ? copy : ['save', '-o', archive, id];
  await run(tool, ...words).catch((error: ToolError) => {
    throw new UserError(complaintOf(tool, error), REMEDY);
  });
}
