import { FileStore } from '@tus/file-store';
import { Server } from '@tus/server';

new Server({ path: '/files', datastore: new FileStore({ directory: 'uploads' }) }).listen(80);
