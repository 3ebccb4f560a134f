/**
 * Give the review, which answers a POST, an address that Back and Reload can open.
 *
 * This is no module, so that it runs before the user can follow any of the page's links.
 */

history.replaceState(null, "", document.currentScript.dataset.address);
