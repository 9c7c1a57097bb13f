/** What the package `readable-stream` gets in the place of its polyfills of `process` and `AbortController`. */
export { AbortController, AbortSignal } from '../web/abort.ts';
export { nextTick } from './life.ts';
