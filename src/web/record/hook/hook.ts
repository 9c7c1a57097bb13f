// Preloaded into every Node process of the recorded command, as one bundled CommonJS file. It observes Node's built-in
// modules, which every test runner shares with the code that it runs.

import { watchCalls } from './calls.ts';
import { watchEnvironment } from './environment.ts';
import { watchHono, withAnnouncement } from './hono.ts';
import { settings } from './log.ts';
import { watchPrisma } from './prisma.ts';
import { watchRequests } from './requests.ts';
import { watchSockets } from './sockets.ts';
import { watchSqlite } from './sqlite.ts';

if (settings.folder !== undefined) {
  watchEnvironment(withAnnouncement);
  watchRequests();
  watchHono();
  watchSockets();
  watchPrisma();
  watchCalls();
  watchSqlite();
}
