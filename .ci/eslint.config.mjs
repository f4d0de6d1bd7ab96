import js from '@eslint/js';
import globals from 'globals';

export default [
  js.configs.recommended,
  { files: ['**/*.mjs'], languageOptions: { globals: globals.node } },
  { files: ['**/clients/javascript/test/**/*.js'], languageOptions: { globals: globals.node } },
  { files: ['**/clients/javascript/src/**/*.js'], languageOptions: { globals: globals['shared-node-browser'] } },
  { files: ['**/kvorum/console/**/*.js'], languageOptions: { globals: globals.browser } },
];
