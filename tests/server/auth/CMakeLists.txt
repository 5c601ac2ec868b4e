quorate_test(auth SOURCES auth_store_test.cc jwt_test.cc keys.cc password_test.cc permission_test.cc request_check_test.cc
  tokens_test.cc USES auth storage sim io LINKS vendor::openssl LABELS unit)
