import { printed } from '../../../../src/cluster/infrastructure/postgres/tools/print.ts';
import { Failure } from '../../../../src/cluster/infrastructure/runtime/failure.ts';
import { postgres, Rig } from '../rig.ts';

export const RECORDED = { seed: 1, count: 2_000 } as const;

/** Where the model answers otherwise than `psql -tA` did, with errors as their SQLSTATE. */
export function differences(statements: readonly string[], answers: readonly string[]) {
  const rig = new Rig([postgres({ schema: '' })]);
  const connection = rig.connect();
  const layout = { tuplesOnly: true, separator: '|', isQuiet: false, nullText: '~' };
  return statements.flatMap((sql, at) => {
    const outcome = rig.run(connection.query(sql));
    const model = outcome instanceof Failure ? `ERROR:  ${outcome.code}\n` : printed(outcome, layout);
    return model === answers[at] ? [] : [{ sql, model, real: answers[at] }];
  });
}
