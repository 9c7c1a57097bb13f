/** Whether a project needs MongoDB, and the variables that lead its service to the simulated one. */
import type { Package, Variables } from '../../system/project/package.ts';

export const MONGODB_PLACE = { host: 'mongo', port: 27_017 } as const;

const CLIENTS = ['mongodb', 'mongoose', '@fastify/mongodb', '@mikro-orm/mongodb', 'mongojs', 'monk'];
const ADDRESS = `${MONGODB_PLACE.host}:${MONGODB_PLACE.port}`;
const MONGO_URL = /^mongodb(?:\+srv)?:\/\/([^/]*@)?[^/?]*\/?([^?]*)(?:\?(.*))?$/;
/** The other options name files, or features that the simulated server does not have. */
const KEPT_OPTIONS = /^(replicaSet|authSource|retry\w+|w|journal|read\w+|\w+PoolSize|\w+MS|directConnection)=\w+$/;

export const mongoClientOf = ({ manifest }: Package): string | undefined =>
  CLIENTS.find((name) => name in (manifest.dependencies ?? {}));

/** A project that also has PostgreSQL often brings the client only as an alternative. Its first boot shows whether it connects. */
export const needsMongo = (own: Package, hasPostgres: boolean, declared: Variables): boolean =>
  mongoClientOf(own) !== undefined && (!hasPostgres || Object.values(declared).some((each) => MONGO_URL.test(each)));

/** Without PostgreSQL, variables such as `DATABASE_URL` are about MongoDB too. */
export function mongoVariables(declared: Variables, used: readonly string[], hasPostgres: boolean): Variables {
  const about = new RegExp(
    `^(?:\\w+_)?(?:MONGO(?:DB|LAB|HQ)?${hasPostgres ? '' : '|DB|DATABASE|ATLAS'})(?:_\\w*?)??_?`,
  );
  const variables: Record<string, string> = {};
  for (const name of new Set([...Object.keys(declared), ...used])) {
    const given = declared[name] ?? '';
    const is = (ending: string): boolean => new RegExp(`${about.source}(?:${ending})$`).test(name);
    // An example file often has a description in the place of a value.
    const isUsable = /^[\w-]+$/.test(given);
    if (MONGO_URL.test(given) || is('UR[LI]|CONN(ECT(ION)?)?(_?STR(ING)?)?')) variables[name] = urlFor(given);
    else if (is('HOST(NAME)?')) variables[name] = MONGODB_PLACE.host;
    else if (is('PORT')) variables[name] = String(MONGODB_PLACE.port);
    else if (is('USER(NAME)?|PASS(WORD)?|NAME|DATABASE') && !isUsable) variables[name] = 'app';
  }
  return Object.keys(variables).length > 0 ? variables : { MONGODB_URI: urlFor('') };
}

function urlFor(given: string): string {
  const [, login = '', database = '', query = ''] = MONGO_URL.exec(given) ?? [];
  const options = query.split('&').filter((each) => KEPT_OPTIONS.test(each));
  const path = /^[\w-]+$/.test(database) ? database : 'app';
  return `mongodb://${/^[\w.%-]+:[\w.%-]+@$/.test(login) ? login : ''}${ADDRESS}/${path}${options.length > 0 ? `?${options.join('&')}` : ''}`;
}
