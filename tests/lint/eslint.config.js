// Patterns are relative to the root of the repository, where tests/lint.sh runs ESLint.
import js from '@eslint/js';
import globals from 'globals';

export default [
  js.configs.recommended,
  {
    linterOptions: { reportUnusedDisableDirectives: 'error' },
    rules: {
      eqeqeq: 'error',
      'no-eval': 'error',
      'no-implied-eval': 'error',
      'no-shadow': 'error',
      'no-var': 'error',
      'prefer-const': 'error',
    },
  },
  { files: ['**/resources/console/**/*.js'], languageOptions: { globals: globals.browser } },
  { files: ['tests/clients/**/*.js'], languageOptions: { sourceType: 'commonjs', globals: globals.node } },
];
