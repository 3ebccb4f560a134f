/** Detection of browsers and addresses in which a page cannot sign or save files. */

/** The user agents of the browsers built into chat and social apps; `wv` marks any Android WebView. */
const IN_APP = /Zalo|FBAN|FBAV|FB_IAB|Instagram|MicroMessenger|Viber|musical_ly|\bLine\/|; wv\)/i;

/** Return a warning in Vietnamese and English if the user should move to another browser or address, or else null. */
export function browserWarning() {
  if (!globalThis.isSecureContext) {
    return [
      "Địa chỉ này không phải https nên không ký và không mở tệp được. Hãy mở bằng địa chỉ https trước khi nhập; chưa biết địa chỉ thì hỏi người quản trị.",
      "This address is not https, so you cannot sign or open files here. Open the https address before you type; your administrator knows it.",
    ];
  }
  if (IN_APP.test(navigator.userAgent)) {
    return [
      "Trang đang mở bên trong một ứng dụng (Zalo, Facebook…), nơi thường không tải được tệp và dễ mất khóa, bản nháp. Hãy bấm ⋯ rồi chọn “Mở bằng trình duyệt” trước khi nhập.",
      "This page is open inside an app (Zalo, Facebook…), where downloads often fail and keys and drafts get lost. Tap ⋯ and choose “Open in browser” before you type.",
    ];
  }
  if (navigator.locks === undefined || globalThis.BroadcastChannel === undefined) {
    return [
      "Trình duyệt này quá cũ nên không ký được. Hãy dùng Chrome hoặc Edge từ bản 109, Firefox từ bản 115, hoặc iOS từ bản 15.4.",
      "This browser is too old to sign. Use Chrome or Edge 109, Firefox 115, iOS 15.4, or a later version.",
    ];
  }
  return null;
}
