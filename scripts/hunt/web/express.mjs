import express from 'express';

const app = express()
  .use(express.json())
  .use((_, response, next) => {
    response.set('x-seen', 'yes');
    next();
  });
app.post('/double', (request, response) => response.json({ n: request.body.n * 2 })).listen(80);
