import { MONGODB_STORE } from './mongodb/store.ts';
import { MYSQL_STORE } from './mysql/store.ts';
import { POSTGRES_STORE } from './postgres/store.ts';
import { REDIS_STORE } from './redis/store.ts';
import { SQLITE_STORE } from './sqlite/store.ts';
import type { Store } from './store.ts';

/** Each database by the name of the function that defines it. The names of its faults begin with the same word. */
export const STORES = {
  postgres: POSTGRES_STORE,
  redis: REDIS_STORE,
  mongodb: MONGODB_STORE,
  mysql: MYSQL_STORE,
  sqlite: SQLITE_STORE,
} as const;

export type StoreName = keyof typeof STORES;

export const storeNamed = (name: string | undefined): Store | undefined =>
  name !== undefined && Object.hasOwn(STORES, name) ? STORES[name as StoreName] : undefined;
