import Fastify from 'fastify';

await Fastify({ logger: true })
  .addHook('onRequest', async (_, response) => {
    response.header('x-seen', 'yes');
  })
  .post('/double', async (request) => ({ n: request.body.n * 2 }))
  .listen({ port: 80, host: '0.0.0.0' });
