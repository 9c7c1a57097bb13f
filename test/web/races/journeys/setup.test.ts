import { describe, expect, it } from 'vitest';
import { defineSystem, explore, postgres, redis, replay } from '../../../../src/library/node.ts';
import { POSTGRES } from '../../../../src/programs/servers/postgres/install.ts';
import { REDIS } from '../../../../src/programs/servers/redis/server.ts';
import { playJourneys } from '../../../../src/web/init/play.ts';
import { skipWithout } from '../../../support/servers.ts';
import { beside, shop } from './shop.ts';

const services = {
  db: postgres({
    setup: "CREATE TABLE things (name text, made date DEFAULT now()); INSERT INTO things VALUES ('all')",
  }),
  cache: redis(),
  api: new URL('../../../fixtures/journeys/rows.mjs', import.meta.url),
};

describe('starting data of a journey', () => {
  skipWithout(POSTGRES);
  skipWithout(REDIS);

  it("comes on top of the servers' own, at the start time, and only in the runs of its journey", async () => {
    beside('rows.sql', 'COPY things (name) FROM stdin;\nown\n\\.\n');
    beside('keys.txt', '# a comment\nSET "a key" \'a value\'\n');
    const journeys = [
      beside('a.http', '# @setup db rows.sql\n# @setup cache ./keys.txt\nGET http://api/'),
      beside('b.http', 'GET http://api/'),
    ];
    const system = defineSystem({ services, journeys, users: 1, faults: [], startTime: '2031-05-05' });
    const logs = [...(await replay(system, 1)).logs('api'), ...(await replay(system, 2)).logs('api')];
    expect(logs.sort()).toEqual(['[["all 2031","own 2031"],"a value"]', '[["all 2031"],null]']);
  });

  it('reports an error in it with its line', async () => {
    const texts = [
      { file: beside('a.http', ''), text: `# @setup db ${beside('bad.sql', '\nINSERT INTO nothing VALUES (1);')}` },
      { file: beside('b.http', ''), text: `# @setup cache ${beside('bad.txt', '\nSET x')}` },
    ].map(({ file, text }) => ({ file, text: `${text}\nGET http://api/` }));
    const [sql, keys] = await playJourneys({ services }, texts);
    expect(sql!.failure).toContain('bad.sql:2: relation "nothing" does not exist');
    expect(keys!.failure).toMatch(/bad\.txt:2: SET x fails/);
  });

  it('rejects a host that takes none', async () => {
    const journeys = [beside('a.http', '# @setup api main.mjs\nGET http://api:3000/')];
    await expect(explore(defineSystem({ services: { api: shop }, journeys }))).rejects.toThrow(
      'a.http:1:1: api is not a postgres() or redis() host',
    );
  });
});
