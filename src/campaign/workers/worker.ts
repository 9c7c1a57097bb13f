/** The entry of a worker process: see `pool.ts`. */
import { loadQuickly } from '../quick-load.ts';

loadQuickly();
(await import('./worker-runs.ts')).servePlans();
