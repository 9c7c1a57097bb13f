/** The real files that the programs of each host have read or looked for, for a gate's attestation. */

import { hash } from 'node:crypto';
import type { FilesRead } from '../engine/system.ts';
import { CHANGED, isLookup, MISSING, RESOLVED } from '../plan/attested-keys.ts';
import type { Image } from '../programs/node/realm/image.ts';
import { digestOf } from '../system/programs/digests.ts';
import type { Prepared } from './layout.ts';
import { answerTo, lookupsOf, publishedPath } from './lookups.ts';
import { foundByPackages, moduleAnswers, moduleQuestionsOf } from './modules.ts';

/** A project remembers the contents of its files, so each is hashed once. */
const digests = new WeakMap<Uint8Array, string>();

function digestIn({ project, commands }: Image, path: string): string {
  const ofLinux = commands?.digestAt(path) ?? MISSING;
  const bytes = ofLinux === MISSING && !commands?.container ? project.contents(path) : null;
  if (bytes === null) return ofLinux;
  if (!digests.has(bytes)) digests.set(bytes, `sha256:${hash('sha256', bytes)}`);
  return digests.get(bytes) === digestOf(project.at(path)!.path) ? digests.get(bytes)! : CHANGED;
}

/** By the name of a host, or of a further program on it. */
export function imagesOf(
  { programs, releases }: Prepared,
  tag: string,
  hosts = [...programs.keys()],
): [name: string, image: Image][] {
  return hosts.flatMap((host) =>
    (programs.get(host) ?? []).flatMap((program, at): [string, Image][] => {
      const { image, upgrade } = (at === 0 && releases.get(host)?.get(tag)) || program;
      const name = at === 0 ? host : `${host} (program ${at + 1})`;
      return upgrade === null
        ? [[name, image]]
        : [
            [name, image],
            [`${name} (upgraded)`, upgrade],
          ];
    }),
  );
}

/** To be called after the run without faults. */
export function fileReaderOf(prepared: Prepared): (release: string, also?: FilesRead) => FilesRead {
  // The digest of a Node service's code covers the thousands of files of packages that it loads at every start.
  const atStart = imagesOf(prepared, '').flatMap(([, { code }]) => code.loadedFiles);
  const covered = new Set(atStart.filter((path) => path.includes('/node_modules/')));
  const services = imagesOf(prepared, '', Object.keys(prepared.definition.services));
  const digested = new Map(services.map(([, image]) => [image, new Set(foundByPackages(image))]));
  const pathsOf = (image: Image): string[] => {
    const { commands, code, project } = image;
    return [
      ...Object.keys(commands?.files() ?? {}),
      ...(commands?.container?.lookups() ?? []).map((path) => publishedPath(image, path)),
      ...(commands?.argv ? [] : [...code.loadedFiles, ...project.read].filter((path) => !covered.has(path))),
    ];
  };
  return (release, also = {}) => {
    const files: FilesRead = {};
    for (const [name, image] of imagesOf(prepared, release)) {
      const { modules = [], others = [] } = Object.groupBy(Object.keys(also[name] ?? {}), (path) =>
        path.endsWith(RESOLVED) ? 'modules' : 'others',
      );
      const requested = moduleQuestionsOf(image).filter((question) => !digested.get(image)?.has(question));
      // The files of linked packages can be seen only after this.
      const resolved = moduleAnswers(image, [...requested, ...modules]);
      const read = new Set(pathsOf(image));
      const paths = [...read, ...lookupsOf(image, read), ...others];
      files[name] = {
        ...Object.fromEntries(
          paths.map((path) => [path, isLookup(path) ? answerTo(image, path) : digestIn(image, path)]),
        ),
        ...resolved,
      };
    }
    return files;
  };
}
