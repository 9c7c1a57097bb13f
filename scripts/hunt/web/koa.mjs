import { json } from 'node:stream/consumers';
import Koa from 'koa';

new Koa()
  .use(async (context, next) => {
    await next();
    context.set('x-seen', 'yes');
  })
  .use(async (context) => {
    context.body = { n: (await json(context.req)).n * 2 };
  })
  .listen(80);
