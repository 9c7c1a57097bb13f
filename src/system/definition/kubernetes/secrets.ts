import { isUtf8 } from 'node:buffer';
import { declareSecret } from '../../../plan/secrets/masking.ts';
import { UserError } from '../../../plan/user-error.ts';
import type { KubernetesProject } from '../../../programs/containers/kubernetes/project.ts';

/** `base64` breaks its lines there. */
const BASE64_LINE = /.{1,76}/g;
/** A binary key store of 8 KiB has about 32 bytes that end a line. */
const LINES_MAX = 50;

/** Masking knows the encodings of a text in one piece, but not those of other bytes, nor base64 in several lines. */
function encodingsOf(bytes: Buffer): string[] {
  const base64 = bytes.toString('base64');
  const lines = base64.match(BASE64_LINE) ?? [];
  // A program's output is read as UTF-8, which keeps about half of such bytes.
  const ofBinary = isUtf8(bytes) ? [] : [base64, bytes.toString('hex'), ...bytes.toString().split('\n', LINES_MAX)];
  return [...ofBinary, ...(lines.length > 1 ? [lines.join('\n')] : [])];
}

/** Every value of a Secret is one, whatever its key is called. */
export function declareSecretsIn({ entries }: KubernetesProject): void {
  for (const [title, data] of entries) {
    if (!title.startsWith('Secret ')) continue;
    for (const [key, bytes] of Object.entries(data))
      for (const each of [bytes.toString(isUtf8(bytes) ? 'utf8' : 'latin1'), ...encodingsOf(bytes)])
        declareSecret(key, each);
  }
}

/** `name` may begin with a namespace and a slash. */
export function secretIn({ entries }: KubernetesProject, name: string, key: string): string {
  const all = [...entries].flatMap(([title, data]) => {
    const [kind, namespace, own] = title.split(' ');
    return kind === 'Secret' ? { own, full: `${namespace}/${own}`, data } : [];
  });
  const [found, ...others] = all.filter(({ own, full }) => name === own || name === full);
  if (found === undefined || others.length > 0)
    throw new UserError(
      `kubernetes: secret: the manifests have ${found ? 'more than one' : 'no'} Secret ${name}`,
      all.length === 0
        ? 'give kubernetes() a file that has it'
        : `name one of ${all.map(({ own, full }) => (found ? full : own)).join(', ')}`,
    );
  if (Object.hasOwn(found.data, key)) return found.data[key]!.toString();
  throw new UserError(
    `kubernetes: secret: the Secret ${name} has no key ${key}`,
    `name one of ${Object.keys(found.data).join(', ')}`,
  );
}
