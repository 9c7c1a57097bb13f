/** The tested rounds as a table, with a row for each of their dimensions. */
import type { RoundCount } from '../plan/round-sum.ts';
import { type Dimension, levelKey, levelWords } from '../plan/rounds.ts';

export interface RoundRow {
  readonly question: string;
  readonly pairs: RoundCount['pairs'];
  /** The rounds in which none of the levels took effect, as when a fault found nothing to hit, or only threads slept. */
  readonly without: number;
  /** `key` is the name that plans and scenarios have for it, as in `away=cut`. */
  readonly levels: readonly { readonly key: string; readonly words: string; readonly rounds: number }[];
}

const QUESTIONS: Readonly<Record<Dimension, string>> = {
  who: 'Who goes away?',
  away: 'What happens to it?',
  request: 'Is a request open?',
  action: 'Does an operator act?',
  leader: 'Does it miss an election?',
  members: 'Does it miss a change of members?',
  writes: 'How many writes does it miss?',
  link: 'How is its link afterwards?',
  traffic: 'What is the load as it returns?',
  back: 'Is its return disturbed?',
  restart: 'Does it restart once more?',
  proof: 'What must it do in the end?',
  messages: 'Are messages late or lost?',
};

/** The answers for which the words of a round's story do not fit. */
const ANSWERS: Readonly<Record<string, string>> = {
  'request=none': 'no',
  'request=in-flight': 'a write is under way',
  'request=unanswered': 'a client misses an answer',
  'action=none': 'no',
  'action=under-way': 'as it goes away',
  'action=while-away': 'while it is away',
  'leader=same': 'no',
  'leader=changed': 'yes',
  'members=same': 'no',
  'members=changed': 'yes',
  'link=no-names': 'names do not resolve',
  'back=clean': 'no',
  'proof=converge': 'catch up',
  'proof=quorum': 'complete the quorum',
  'messages=on-time': 'no',
};

/** The names of the levels of the other dimensions answer their questions by themselves. */
const IN_STORY_WORDS: readonly Dimension[] = ['who', 'away', 'back', 'messages'];

export function roundRows({ rounds: total, levels }: RoundCount): RoundRow[] {
  return [...Map.groupBy(levels, ({ dimension }) => dimension as Dimension)].map(([dimension, own]) => {
    const sum = (part: 'tested' | 'possible'): number => own.reduce((all, { pairs }) => all + pairs[part], 0);
    return {
      question: QUESTIONS[dimension] ?? dimension,
      pairs: { tested: sum('tested'), possible: sum('possible') },
      without: own.reduce((left, { rounds }) => left - rounds, total),
      levels: own.map(({ level, rounds }) => {
        const key = levelKey(dimension, level);
        const ofStory = IN_STORY_WORDS.includes(dimension) ? levelWords(dimension, level) : undefined;
        return { key, words: ANSWERS[key] ?? ofStory ?? level, rounds };
      }),
    };
  });
}
