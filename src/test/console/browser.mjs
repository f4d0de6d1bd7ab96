// A real Chromium, whose pages fail a test when they throw, break the Content-Security-Policy or load something from elsewhere.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { createRequire } from 'node:module';
import { PATIENCE_MS, TARGET } from './nodes.mjs';

const require = createRequire(`${TARGET}console-tools/`);
const { chromium } = require('playwright-core');
const axe = require('axe-core');

/** A name that is not the node's, and that this browser resolves to it. */
export const FOREIGN_HOST = 'foreign.test';
export const PHONE = { viewport: { width: 360, height: 740 }, hasTouch: true, isMobile: true };

export function launch() {
  const executablePath = process.env.CHROMIUM ?? execFileSync('sh', ['-c', 'command -v chromium'], { encoding: 'utf8' }).trim();
  return chromium.launch({ executablePath, args: ['--disable-gpu', `--host-resolver-rules=MAP ${FOREIGN_HOST} 127.0.0.1`] });
}

/** Opens the address in a new profile, runs `use` with the page, and leaves a screenshot in target/console if that fails. */
export async function visit(browser, url, use, options = {}) {
  const context = await browser.newContext({ viewport: { width: 1280, height: 900 }, ...options });
  context.setDefaultTimeout(PATIENCE_MS);
  const page = await context.newPage();
  const faults = [];
  page.on('pageerror', (error) => faults.push(error.stack));
  page.on('console', (message) => /Content.Security.Policy|Trusted/i.test(message.text()) && faults.push(message.text()));
  page.on('request', (request) => new URL(request.url()).origin === new URL(url).origin || faults.push(`loaded ${request.url()}`));
  try {
    await page.goto(url);
    await use(page);
    assert.deepEqual(faults, []);
  } catch (failure) {
    await page.screenshot({ path: `${TARGET}console/failure-${Date.now()}.png`, fullPage: true });
    console.log(faults, await page.locator('body').innerText());
    throw failure;
  } finally {
    await context.close();
  }
}

/** Waits until the text is shown. */
export function shows(scope, text) {
  return scope.getByText(text).filter({ visible: true }).first().waitFor();
}

export function click(scope, name) {
  return scope.getByRole('button', { name, exact: true }).first().click();
}

/** Holds up the page's requests to these addresses, until the function that this gives is called. */
export async function holdUp(page, addresses) {
  let letPass;
  const held = new Promise((resolve) => { letPass = resolve; });
  await page.route(addresses, (route) => held.then(() => route.continue()));
  return letPass;
}

/** Checks the page as it is now against the rules of WCAG 2.1 AA that a program can check, and that it fits the window's width. */
export async function assertAccessible(page) {
  await page.evaluate(axe.source);
  const { violations } = await page.evaluate('axe.run({ runOnly: ["wcag2a", "wcag2aa", "wcag21a", "wcag21aa"], preload: false })');
  assert.deepEqual(violations.flatMap(({ id, nodes }) => nodes.map(({ html, failureSummary }) => `${id}: ${html} ${failureSummary}`)), []);
  assert.equal(await page.evaluate('document.documentElement.scrollWidth'), page.viewportSize().width, `${page.url()} is too wide`);
}
