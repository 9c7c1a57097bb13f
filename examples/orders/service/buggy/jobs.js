import { payments } from '../queue.js';

// Bug: the order is committed before this runs. If the request ends in between, nothing ever adds the job.
export function requestPayment(id) {
  return payments.add('pay', { id }, { jobId: id });
}
