// An independent validator accepts the output of `replay --json`.
// node schema.mjs NODE_MODULES SCHEMA FOLDER: the folder has *.json files.
import {readdirSync, readFileSync} from 'node:fs';
import {createRequire} from 'node:module';
import {join, resolve} from 'node:path';

const [modules, schema, folder] = process.argv.slice(2).map(path => resolve(path));
const Ajv = createRequire(join(modules, 'x.js'))('ajv/dist/2020').default;
const read = file => JSON.parse(readFileSync(file, 'utf8'));
const isValid = new Ajv({strict: false, validateFormats: false, allErrors: true}).compile(read(schema));
if (isValid({})) throw new Error('the schema takes anything');

const files = readdirSync(folder).filter(name => name.endsWith('.json')).sort();
if (files.length === 0) throw new Error(`no file in ${folder}`);
const failed = files.filter(name => {
  if (isValid(read(join(folder, name)))) return false;
  console.error(`FAILED ${name}: ${JSON.stringify(isValid.errors.slice(0, 3))}`);
  return true;
});
console.log(`${files.length - failed.length} of ${files.length} replays have the documented schema`);
process.exit(failed.length === 0 ? 0 : 1);
