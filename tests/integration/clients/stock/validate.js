// usage: validate.js OPENAPI.json < EXCHANGES.json
// Checks the description, and that each {path, request, status, replies} is as it describes them.
'use strict';
const fs = require('node:fs');
const Ajv = require('ajv');
const SwaggerParser = require('@apidevtools/swagger-parser');

function checker(api) {
  // The description allows for fields of later releases; today's gateway sends none.
  for (const schema of Object.values(api.components.schemas)) {
    if (schema.properties) schema.additionalProperties = false;
  }
  const ajv = new Ajv({ strict: false, validateFormats: false }).addSchema(api, 'api');
  return (schema, value, where) => {
    const validate = ajv.getSchema('api' + schema.$ref);
    if (!validate(value)) throw new Error(`${where}: ${ajv.errorsText(validate.errors)}`);
  };
}

async function main(file) {
  await SwaggerParser.validate(file, { resolve: { external: false } });
  const api = JSON.parse(fs.readFileSync(file, 'utf8'));
  const check = checker(api);
  const exchanges = JSON.parse(fs.readFileSync(0, 'utf8'));
  for (const { path, request, status, replies } of exchanges) {
    const { requestBody, responses } = api.paths[path].post;
    const response = responses[status] ?? responses.default;
    const { content } = api.components.responses[response.$ref?.split('/').pop()] ?? response;
    const schema = content['application/json']?.schema ?? content['text/event-stream']['x-data'];
    if (request) check(requestBody.content['application/json'].schema, request, path);
    for (const reply of replies) check(schema, reply, `${path} ${status}`);
  }
  console.log(`OpenAPI ${api.openapi} is valid, and describes ${exchanges.length} exchanges`);
}

main(process.argv[2]).catch((error) => {
  console.error(error.message);
  process.exitCode = 1;
});
