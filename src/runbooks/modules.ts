/** What the names of a Node program's modules have led to. A new package or link changes the code, and no loaded file. */
import { hash } from 'node:crypto';
import { posix } from 'node:path';
import { ANSWER_PARTS, MISSING, RESOLVED } from '../plan/attested-keys.ts';
import type { ModuleRequest } from '../programs/node/loading/code.ts';
import type { Image } from '../programs/node/realm/image.ts';
import { digestOf } from '../system/programs/digests.ts';

const QUESTION = /^(.*) \((loose )?(require|import) in (.*)\)$/s;
/** The contents of these count where they are loaded. */
const SCRIPT = /\.[cm]?[jt]sx?$/;

const questionOf = ({ request, parent, how, isLoose }: ModuleRequest): string =>
  `${request} (${isLoose ? 'loose ' : ''}${how} in ${parent})${RESOLVED}`;

function requestIn(question: string): ModuleRequest {
  const [, request = '', loose, how, parent = ''] = QUESTION.exec(question.slice(0, -RESOLVED.length)) ?? [];
  return { request, parent, how: how === 'import' ? how : 'require', isLoose: loose !== undefined };
}

function answerTo({ code: { resolver }, project }: Image, { request, parent, how, isLoose }: ModuleRequest): string {
  const byNode = resolver.resolve(request, parent, how);
  // A program gets no loose answer once Node's rules give one, and that change has its own question.
  if (isLoose && typeof byNode === 'string') return MISSING;
  const found = isLoose ? resolver.resolveLoosely(request, parent, how) : byNode;
  if (typeof found !== 'string') return found === undefined || found.code.endsWith('NOT_FOUND') ? MISSING : found.code;
  const real = found.startsWith('/') ? project.at(found)?.path : undefined;
  if (real === undefined) return found;
  const detail = SCRIPT.test(found) ? project.typeIn(posix.dirname(found)) : digestOf(real);
  return [found, detail ?? []].flat().join(ANSWER_PARTS);
}

export const moduleQuestionsOf = ({ code }: Image): string[] => code.requests.map(questionOf);

/** A linked package appears once a request has led to it, so its own requests have to wait for that. */
export function moduleAnswers(image: Image, questions: readonly string[]): Record<string, string> {
  const answers: Record<string, string> = {};
  let open = questions.map(requestIn);
  while (open.length > 0) {
    const { ready = open, later = [] } = Object.groupBy(open, ({ parent }) =>
      image.project.mounts.real(parent) === null ? 'later' : 'ready',
    );
    for (const request of ready) answers[questionOf(request)] = answerTo(image, request);
    open = ready === open ? [] : later;
  }
  return answers;
}

/** One digest of all answers so far. */
export const modulesDigestOf = (image: Image): string =>
  hash('sha256', JSON.stringify(Object.entries(moduleAnswers(image, moduleQuestionsOf(image))).sort()));

/** The many requests of packages that have found their module. That digest stands for those of the run without faults. */
export function foundByPackages(image: Image): string[] {
  const own = image.code.requests.filter(({ parent }) => parent.includes('/node_modules/'));
  return own.filter((request) => answerTo(image, request) !== MISSING).map(questionOf);
}
