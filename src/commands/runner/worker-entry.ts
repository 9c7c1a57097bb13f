/** The entry of a command's workers. They can also explain a failure, which needs layers above those of a campaign. */
import { loadQuickly } from '../../campaign/loading/quick-load.ts';

loadQuickly(import.meta.main);
const { explainWith } = await import('../../campaign/workers/worker-protocol.ts');
explainWith(async (plan, request) => (await import('./explaining-run.ts')).explainingRun(plan, request));
(await import('../../campaign/workers/worker-runs.ts')).servePlans();
