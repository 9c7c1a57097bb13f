// Stands for native addons that these packages load and, as they are set up here, never call.
module.exports = {
  verbose() {
    return this;
  },
};
