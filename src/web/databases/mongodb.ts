import type { ServerPart } from '../../system/definition/servers.ts';
import type { MongoOptions } from './mongodb-options.ts';

/** A real MongoDB as an entry of `services`. Programs reach it at `mongodb://NAME/DATABASE`. */
export function mongodb(options: MongoOptions = {}): ServerPart {
  return {
    server: 'mongodb',
    options,
    prepare: async (...given) => (await import('./prepare-mongodb.ts')).prepareMongo(options, ...given),
  };
}
