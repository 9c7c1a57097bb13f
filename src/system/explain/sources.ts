import { posix } from 'node:path';
import type { System } from '../../engine/system.ts';
import { masked } from '../../plan/secrets/masking.ts';
import type { Image } from '../../programs/node/realm/image.ts';
import { fixedAddressOf } from '../definition/addresses.ts';
import { type ClusterNarrator, narratorWith } from './narrator.ts';

/** Lets reports show the user's code. A trace names a file relative to the entry of its program. */
export function withSources(
  system: System,
  hosts: readonly (readonly { readonly image: Image }[])[],
  cluster: ClusterNarrator | undefined,
): System {
  const source = (host: number, file: string): string | undefined => {
    // A real server's lines name the code of its client, which runs on another host.
    const images = [...(hosts[host] ?? []), ...hosts.flat()].map(({ image }) => image);
    const texts = images.map(({ project, path }) => project.text(posix.resolve(posix.dirname(path), file)));
    // Each line is masked by itself, so that the lines keep their numbers.
    return texts.find((text) => text !== undefined)?.replace(/.+/g, masked);
  };
  return {
    ...system,
    narrator: { ...system.narrator, ...narratorWith(cluster, source, hosts.map(fixedAddressOf)) },
  };
}
