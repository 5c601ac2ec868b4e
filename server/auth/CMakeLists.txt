quorate_room(auth
  HEADERS base64.h book.h caller.h jwt.h password.h permission.h request_check.h signing_key.h simple_tokens.h tokens.h
    user_revisions.h
  SOURCES base64.cc book.cc book_changes.cc jwt.cc password.cc permission.cc request_check.cc signing_key.cc
    simple_tokens.cc tokens.cc user_revisions.cc
  USES base io net storage proto
  LINKS vendor::json vendor::openssl vendor::crypt)
