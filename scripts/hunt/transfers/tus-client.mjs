// Prints the name of an upload that has succeeded.
import { Upload } from 'tus-js-client';
import { CONTENT } from './content.mjs';

const upload = new Upload(CONTENT, {
  endpoint: 'http://web/files',
  chunkSize: 2000,
  retryDelays: Array(30).fill(500),
  onSuccess: () => console.log(upload.url.split('/').pop()),
  onError() {},
});
upload.start();
