// Only require() loads JSON both in Node.js 18 and in bundlers.
module.exports = require("./refusals.json");
