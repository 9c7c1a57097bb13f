import { differs, type Mutant } from './mutant.ts';

/** Mutants that end a process which nothing is wrong with. A supervisor starts it again, and no client may notice. */
export const PROCESS_MUTANTS: readonly Mutant[] = [
  {
    id: 'exits-for-no-reason',
    what: 'the first incarnation of each replica ends once as if its disk had refused something',
    source: 'R4',
    property: 'INV-NO-NEEDLESS-EXIT',
    why: 'the others go on and the supervisor brings it back: a cluster survives it until a second one is missing',
    needs: [],
    override: (honest, fired) => ({
      failsAnyway: (life, op) =>
        differs(fired, honest.failsAnyway(life, op), life === 1 && op % 16 === 15 ? 'exit' : ''),
    }),
  },
  {
    id: 'throws-in-handler',
    what: 'a handler of the first incarnation of each replica throws an error that nothing catches',
    source: 'R15',
    property: 'INV-NO-EXCEPTION',
    why: 'as for a needless exit',
    needs: [],
    override: (honest, fired) => ({
      failsAnyway: (life, op) =>
        differs(fired, honest.failsAnyway(life, op), life === 1 && op % 16 === 15 ? 'exception' : ''),
    }),
  },
  {
    id: 'asserts-later',
    what: 'a replica that was started again asserts once more, with nothing wrong in its memory',
    source: 'R15',
    property: 'INV-NO-ASSERT',
    why: 'as for a needless exit',
    needs: [],
    scenario: 'esc-gates-met',
    override: (honest, fired) => ({
      failsAnyway: (life, op) =>
        differs(fired, honest.failsAnyway(life, op), life === 2 && op % 8 === 7 ? 'assertion' : ''),
    }),
  },
];
