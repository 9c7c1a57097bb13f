import { serve } from '@hono/node-server';
import { Hono } from 'hono';

serve({
  port: 80,
  fetch: new Hono()
    .use(async (context, next) => {
      await next();
      context.header('x-seen', 'yes');
    })
    .post('/double', async (context) => context.json({ n: (await context.req.json()).n * 2 })).fetch,
});
