/** Opens each database that it is told of, and answers with what went wrong, or ''. */
import { openDatabase } from '../../../src/campaign/storage/database/open.ts';

process.on('message', (path: string) => {
  try {
    openDatabase(path).close();
    process.send?.('');
  } catch (error) {
    process.send?.(String(error));
  }
});
