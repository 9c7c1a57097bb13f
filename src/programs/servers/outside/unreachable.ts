// The handler file of `unreachable()`. serve.ts listens on no port for it, so its host refuses every connection.
export const isUnreachable = true;
